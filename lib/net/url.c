#include "net/url.h"

#include <ctype.h>
#include <string.h>

bool url_origin(const char *url, char *ret, size_t capacity)
{
    const bool secure = strncmp(url, "https://", 8) == 0;
    const size_t host = secure ? 8 : 7;
    if (!secure && strncmp(url, "http://", 7) != 0) {
        return false;
    }
    const size_t size = host + strcspn(url + host, "/");
    if (size == host || size >= capacity || strpbrk(url, "?#") != NULL) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        ret[i] = (char)tolower((unsigned char)url[i]);
    }
    ret[size] = '\0';
    char *port = strrchr(ret + host, ':');
    if (port != NULL && strcmp(port, secure ? ":443" : ":80") == 0) {
        *port = '\0';
    }
    return ret[host + strspn(ret + host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]")] == '\0';
}

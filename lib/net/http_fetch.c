#include "net/http_fetch.h"

#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "base/buf.h"
#include "base/require.h"
#include "crypto/cert.h"
#include "net/address.h"
#include "net/url.h"

enum { HEAD_BYTES_MAX = 32 << 10 };

/* ---- the child, which frees nothing ---- */

[[noreturn]] static void give_up(struct http_fetch_result *r, const char *why)
{
    (void)snprintf(r->error, sizeof r->error, "%s", why);
    _exit(0);
}

static BIO *connect_to(const struct address *at, struct http_fetch_result *r)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    const int code = getaddrinfo(at->host, at->port, &hints, &found);
    if (code != 0) {
        give_up(r, address_lookup_error(code));
    }
    for (const struct addrinfo *one = found; one != NULL; one = one->ai_next) {
        const int fd = socket(one->ai_family, one->ai_socktype, one->ai_protocol);
        if (fd >= 0 && connect(fd, one->ai_addr, one->ai_addrlen) == 0) {
            return BIO_new_socket(fd, BIO_CLOSE);
        }
    }
    give_up(r, strerror(errno));
}

static BIO *start_tls(BIO *connection, const char *host, struct http_fetch_result *r)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    require(context != NULL);
    /* The hashed folder is read on demand; parsing the bundle costs more than all the rest. */
    (void)(getenv("SSL_CERT_FILE") != NULL ? SSL_CTX_set_default_verify_paths(context)
                                           : SSL_CTX_set_default_verify_dir(context));
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    BIO *tls = BIO_push(BIO_new_ssl(context, 1), connection);
    SSL *ssl = NULL;
    require(BIO_get_ssl(tls, &ssl) == 1);
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host) != 1) {
        require(SSL_set1_host(ssl, host) == 1);
        (void)SSL_set_tlsext_host_name(ssl, host);
    }
    if (BIO_do_handshake(tls) != 1) {
        const long verdict = SSL_get_verify_result(ssl);
        give_up(r, verdict != X509_V_OK ? X509_verify_cert_error_string(verdict)
                                        : "the TLS handshake failed");
    }
    struct cert_facts facts;
    cert_facts_of_x509(SSL_get0_peer_certificate(ssl), &facts, NULL);
    r->certificate_expires_s = facts.not_after_s;
    return tls;
}

static void read_response(BIO *connection, struct http_fetch_result *r)
{
    char text[HTTP_FETCH_BYTES_MAX] = "";
    size_t size = 0;
    for (size_t got = 0; BIO_read_ex(connection, text + size, sizeof text - 1 - size, &got) == 1;) {
        size += got;
    }
    const char *body = strstr(text, "\r\n\r\n");
    const char *status = strchr(text, ' ');
    const unsigned long code = status == NULL ? 0 : strtoul(status, NULL, 10);
    if (strncmp(text, "HTTP/1.", strlen("HTTP/1.")) != 0 || body == NULL || code < 100 ||
        code > 599) {
        give_up(r, "the response is not HTTP");
    }
    (void)snprintf(r->body, sizeof r->body, "%s", body + strlen("\r\n\r\n"));
    r->status = (unsigned)code;
}

/* HTTP/1.0, so that the body has no chunks and ends with the connection. */
static void fetch(const char *url, const char *header, struct http_fetch_result *r)
{
    char origin[URL_ORIGIN_SIZE];
    char with_port[URL_ORIGIN_SIZE + sizeof ":443"];
    struct address at;
    struct errtext why;
    if (!url_origin(url, origin, sizeof origin) || strpbrk(url, " \r\n") != NULL) {
        give_up(r, "it is no http or https URL");
    }
    const bool is_secure = strncmp(origin, "https:", strlen("https:")) == 0;
    const char *host = strstr(origin, "//") + 2;
    const char *path = strchr(strstr(url, "//") + 2, '/');
    (void)snprintf(with_port, sizeof with_port, "%s:%s", host, is_secure ? "443" : "80");
    if (failed(address_parse(host, &at, &why)) && failed(address_parse(with_port, &at, &why))) {
        give_up(r, why.text);
    }
    BIO *connection = connect_to(&at, r);
    connection = is_secure ? start_tls(connection, at.host, r) : connection;
    struct buf request;
    buf_init(&request, HEAD_BYTES_MAX);
    buf_printf(&request, "GET %s HTTP/1.0\r\nhost: %s\r\n%s%s\r\n", path != NULL ? path : "/", host,
               header != NULL ? header : "", header != NULL ? "\r\n" : "");
    if (request.overflow || BIO_write(connection, request.data, (int)request.size) <= 0) {
        give_up(r, "the request could not be sent");
    }
    read_response(connection, r);
}

/* ---- the parent ---- */

struct http_fetch http_fetch_start(const char *url, const char *header, unsigned timeout_s)
{
    require(timeout_s > 0);
    const int flags = MAP_SHARED | MAP_ANONYMOUS;
    struct http_fetch f = {.child = -1};
    // cppcheck-suppress invalidFunctionArg ; an anonymous mapping has no descriptor
    f.shared = mmap(NULL, sizeof *f.shared, PROT_READ | PROT_WRITE, flags, -1, 0);
    require(f.shared != MAP_FAILED);
    (void)snprintf(f.shared->error, sizeof f.shared->error, "no response within %u s", timeout_s);
    f.child = fork();
    if (f.child < 0) {
        (void)snprintf(f.shared->error, sizeof f.shared->error, "fork: %s", strerror(errno));
    } else if (f.child == 0) {
        sigset_t none;
        sigemptyset(&none);
        (void)sigprocmask(SIG_SETMASK, &none, NULL);
        (void)signal(SIGALRM, SIG_DFL);
        (void)alarm(timeout_s);
        fetch(url, header, f.shared);
        _exit(0);
    }
    return f;
}

void http_fetch_finish(struct http_fetch f, struct http_fetch_result *ret)
{
    if (f.child > 0) {
        (void)TEMP_FAILURE_RETRY(waitpid(f.child, NULL, 0));
    }
    *ret = *f.shared;
    (void)munmap(f.shared, sizeof *f.shared);
}

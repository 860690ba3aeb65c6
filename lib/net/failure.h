/* Why a connection failed. Callers decide by this; the accompanying text is for people only. */
#ifndef NET_FAILURE_H
#define NET_FAILURE_H

enum net_failure {
    NET_FAILURE_OTHER,          /* any other cause, or it has not failed */
    NET_FAILURE_TIMEOUT,        /* while connecting, or in the handshake */
    NET_FAILURE_PEER_UNTRUSTED, /* its certificate is missing, invalid or not the expected one */
    NET_FAILURE_PEER_ALERT,     /* it sent a fatal TLS alert, usually about our certificate */
};

#endif

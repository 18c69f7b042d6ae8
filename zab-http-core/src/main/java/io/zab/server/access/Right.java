package io.zab.server.access;

/** What a token allows. No right includes another. */
enum Right {
    READ,
    WRITE,
    ADMIN
}

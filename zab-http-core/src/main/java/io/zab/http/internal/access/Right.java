package io.zab.http.internal.access;

/** What a token allows. No right includes another. */
enum Right {
    READ,
    WRITE,
    ADMIN
}

/** Identities, access control lists and logins. */
@NullMarked
package io.zab.zookeeper.internal.auth;

import org.jspecify.annotations.NullMarked;

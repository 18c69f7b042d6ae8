/** The routes for operators: status, health, metrics, members, leadership and backup. */
@NullMarked
package io.zab.http.internal.admin;

import org.jspecify.annotations.NullMarked;

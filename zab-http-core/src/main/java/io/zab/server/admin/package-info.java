/** The routes for operators: status, health, metrics, members, leadership and backup. */
@NullMarked
package io.zab.server.admin;

import org.jspecify.annotations.NullMarked;

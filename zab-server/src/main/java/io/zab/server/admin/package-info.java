/** The routes for operators: status, health, metrics, members and backup. */
@NullMarked
package io.zab.server.admin;

import org.jspecify.annotations.NullMarked;

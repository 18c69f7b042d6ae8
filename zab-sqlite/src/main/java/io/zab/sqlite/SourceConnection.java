package io.zab.sqlite;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a {@link ReadSource}. It borrows a {@link Reader} only while it has open statements or a transaction, so a pool can keep
 * it across a restore. Each view but a prompt first one passes the source's barrier again, because a pool does not.
 */
final class SourceConnection implements InvocationHandler {
    static final long VIEW_SECONDS = 30;
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    final Connection proxy = proxy(Connection.class, this);
    private final ReadSource source;
    private Readers readers;
    private volatile @Nullable Reader reader;

    /** Whether the last barrier is still unused. */
    private boolean current = true;

    private boolean autoCommit = true;
    private boolean inTransaction;
    private boolean inCall;
    private long timeoutSeconds = VIEW_SECONDS;
    private volatile long deadline;
    private volatile boolean closed;

    SourceConnection(ReadSource source) throws SQLException {
        this.source = source;
        this.readers = source.awaitReaders();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(SourceConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] args) throws Throwable {
        switch (method.getName()) {
            case "close", "abort" -> {
                closed = true;
                release();
            }
            case "setAutoCommit" -> {
                if (!args[0].equals(autoCommit)) {
                    autoCommit = !autoCommit;
                    endTransaction();
                }
            }
            case "commit", "rollback" -> {
                if (args == null) {
                    endTransaction();
                }
            }
            case "setReadOnly", "setTransactionIsolation", "clearWarnings" -> {}
            default -> {
                return answer(method, args);
            }
        }
        return null;
    }

    @SuppressWarnings("ReferenceEquality") // It implements equals.
    private @Nullable Object answer(Method method, Object[] args) throws Throwable {
        if (!method.getName().endsWith("Statement")) {
            current = false; // A pool inspects a new connection, and may lend it much later.
        }
        return switch (method.getName()) {
            case "equals" -> proxy == args[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "zab-sqlite connection";
            case "isClosed" -> closed;
            case "isValid" -> !closed;
            case "isReadOnly" -> true;
            case "getAutoCommit" -> autoCommit;
            case "unwrap" -> GuardedConnection.unwrap(proxy, (Class<?>) args[0]);
            case "getMetaData" -> proxy(DatabaseMetaData.class, (self, asked, given) -> forward(true, asked, given));
            default -> forward(false, method, args);
        };
    }

    private synchronized @Nullable Object forward(boolean toMetaData, Method method, Object[] args) throws Throwable {
        if (closed) {
            throw new SQLException("The connection is closed. Get another from the data source");
        }
        boolean mayRead = method.getName().endsWith("Statement") || method.getReturnType() == ResultSet.class;
        Reader loan = borrow(mayRead);
        inCall = true;
        try {
            if (toMetaData && mayRead) {
                beginView(loan);
            }
            Object target = toMetaData ? loan.lent.getMetaData() : loan.lent;
            return Proxy.getInvocationHandler(target).invoke(target, method, args);
        } finally {
            afterCall(loan);
        }
    }

    private Reader borrow(boolean mayRead) throws SQLException {
        Reader loan = reader;
        if (loan != null && loan.isLost() && !inTransaction) {
            release();
            loan = null;
        }
        // The barrier precedes the compilation, because a statement may need a script that has just run.
        if (loan == null ? readers.isClosed() || (mayRead && !current) : mayRead && !current && !loan.hasView()) {
            readers = source.awaitReaders();
            current = mayRead;
        }
        if (loan == null) {
            for (long began = System.nanoTime(); readers.isFull(); LockSupport.parkNanos(POLL_NANOS)) {
                readers.revokeOverdue(false);
                if (System.nanoTime() - began > WAIT_NANOS
                        || Thread.currentThread().isInterrupted()) {
                    throw new SQLTransientConnectionException(
                            Readers.LENT_MAX + " connections have open statements. Close them after use");
                }
            }
            loan = readers.lend(() -> System.nanoTime() - deadline >= 0);
            reader = loan;
            timeoutSeconds = VIEW_SECONDS;
        }
        if (!loan.hasView()) {
            setDeadline(VIEW_SECONDS);
        }
        loan.serve(this);
        return loan;
    }

    private void setDeadline(long seconds) {
        deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }

    /** Surrounds each call of a statement or result set. */
    @Nullable
    Object around(Reader loan, String method, Object[] args, GuardedConnection.Call call) throws SQLException {
        if (method.equals("getConnection")) {
            return proxy;
        } else if (method.equals("cancel") && loan.equals(reader) && loan.hasView()) {
            setDeadline(0);
            return null;
        }
        synchronized (this) {
            if (inCall || !loan.equals(reader)) {
                return call.run();
            }
            inCall = true;
            try {
                if (method.equals("setQueryTimeout")) {
                    timeoutSeconds = (int) args[0] > 0 ? (int) args[0] : VIEW_SECONDS;
                } else if (method.startsWith("execute")) {
                    beginView(loan);
                }
                return call.run();
            } catch (SQLException e) {
                loan.requireUsable(); // It names the cause of an interrupt.
                throw e;
            } finally {
                afterCall(loan);
            }
        }
    }

    private void beginView(Reader loan) throws SQLException {
        loan.requireUsable();
        if (!inTransaction && !current && loan.cursors() <= 1) {
            source.awaitReaders();
        }
        if (!loan.hasView()) {
            setDeadline(2 * timeoutSeconds); // It must not be revoked while it waits.
            loan.beginView(!autoCommit, TimeUnit.SECONDS.toNanos(timeoutSeconds) / 3);
            setDeadline(timeoutSeconds);
        }
        current = false;
        inTransaction = !autoCommit;
    }

    private void afterCall(Reader loan) throws SQLException {
        inCall = false;
        if (!inTransaction && loan.isUnused()) {
            release();
        } else if (!inTransaction && loan.hasView() && loan.cursors() == 0) {
            loan.endView();
        }
    }

    private synchronized void endTransaction() throws SQLException {
        inTransaction = false;
        Reader loan = reader;
        if (loan != null) {
            loan.endView();
            afterCall(loan);
        }
    }

    private void release() throws SQLException {
        Reader loan = reader;
        reader = null;
        if (loan != null) {
            loan.close();
        }
    }
}

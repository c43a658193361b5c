package dev.waterwheel.launcher.program;

import java.security.Permission;
import org.apache.flink.client.program.ProgramInvocationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a program gets that calls System.exit: its main() ends there, and not the JobManager with the job. Java lets this be
 * done up to version 17; on a newer one the JobManager ends, as in Flink's application mode.
 */
public final class Exit extends SecurityManager {
    private static final Logger LOG = LoggerFactory.getLogger(Exit.class);
    private static final InheritableThreadLocal<Boolean> PROGRAM = new InheritableThreadLocal<>();

    /** Unwinds main(). */
    private static final class Called extends Error {
        private static final long serialVersionUID = 1;
        private final int status;

        Called(int status) {
            super("The program called System.exit(" + status + ")");
            this.status = status;
        }
    }

    public interface Main {
        void run() throws Exception;
    }

    private Exit() {}

    /** Runs a main(). System.exit(0) in it is a normal end, any other status a failure. */
    public static void guard(Main main) throws Exception {
        install();
        PROGRAM.set(true);
        try {
            main.run();
        } catch (Throwable t) {
            Called called = find(t);
            if (called == null) {
                throw t;
            }
            if (called.status != 0) {
                throw new ProgramInvocationException("The main method caused an error: " + called.getMessage(), called);
            }
        } finally {
            PROGRAM.remove();
        }
    }

    private static Called find(Throwable t) {
        for (Throwable next = t; next != null; next = next.getCause()) {
            if (next instanceof Called) {
                return (Called) next;
            }
        }
        return null;
    }

    private static synchronized void install() {
        if (System.getSecurityManager() != null) {
            return; // Flink's own, which cluster.intercept-user-system-exit asks for
        }
        try {
            System.setSecurityManager(new Exit());
        } catch (UnsupportedOperationException e) {
            LOG.info("This Java cannot keep a program that calls System.exit from ending the JobManager");
        }
    }

    @Override
    public void checkExit(int status) {
        if (PROGRAM.get() != null) {
            throw new Called(status);
        }
    }

    @Override
    public void checkPermission(Permission permission) {
        // everything but an exit is allowed
    }

    @Override
    public void checkPermission(Permission permission, Object context) {
        // the same
    }
}

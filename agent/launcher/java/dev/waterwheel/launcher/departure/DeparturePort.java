package dev.waterwheel.launcher.departure;

import dev.waterwheel.launcher.cluster.Cluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the pods of a run talk to its leading JobManager about leaving: one question for each connection. Like Flink's own RPC,
 * the port is open only to these pods.
 */
public final class DeparturePort {
    static final int PORT = 6126;

    private static final Logger LOG = LoggerFactory.getLogger(DeparturePort.class);
    private static final int TIMEOUT_MS = 3000;
    private static final int MOST_CALLERS = 256;
    private static final int LEAVING = 1;
    private static final int STANDING_BY = 2;

    /** The JobManager's end. */
    interface Listener {
        /** Waits for about a second, unless the TaskManager may go sooner. */
        boolean mayLeave(String taskManager, Duration timeLeft);

        void standsBy();
    }

    private DeparturePort() {}

    public static boolean mayLeave(String leader, String taskManager, Duration timeLeft) throws IOException {
        try (Socket socket = connect(leader)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write(LEAVING);
            out.writeUTF(taskManager);
            out.writeLong(timeLeft.toMillis());
            return new DataInputStream(socket.getInputStream()).readBoolean();
        }
    }

    static void standBy(String leader) throws IOException {
        try (Socket socket = connect(leader)) {
            socket.getOutputStream().write(STANDING_BY);
        }
    }

    private static Socket connect(String host) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(host, PORT), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    static void serve(Listener listener) throws IOException {
        ServerSocket server = new ServerSocket(PORT, MOST_CALLERS);
        Executor callers = new ThreadPoolExecutor(
                0,
                MOST_CALLERS,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> Cluster.daemon(task, "waterwheel-departure-call"));
        Cluster.daemon(() -> accept(server, callers, listener), "waterwheel-departure-port")
                .start();
    }

    private static void accept(ServerSocket server, Executor callers, Listener listener) {
        while (true) {
            try {
                Socket socket = server.accept();
                try {
                    callers.execute(() -> answer(socket, listener));
                } catch (RejectedExecutionException e) {
                    socket.close(); // it asks again
                }
            } catch (IOException e) {
                LOG.warn("Cannot accept a call of a leaving pod", e);
                Termination.pause(Duration.ofSeconds(1));
            }
        }
    }

    private static void answer(Socket caller, Listener listener) {
        try (Socket socket = caller) {
            socket.setSoTimeout(TIMEOUT_MS);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int question = in.read();
            if (question == STANDING_BY) {
                listener.standsBy();
            } else if (question == LEAVING) {
                boolean mayLeave = listener.mayLeave(in.readUTF(), Duration.ofMillis(in.readLong()));
                new DataOutputStream(socket.getOutputStream()).writeBoolean(mayLeave);
            }
        } catch (IOException e) {
            LOG.debug("A call of a leaving pod broke off", e);
        }
    }
}

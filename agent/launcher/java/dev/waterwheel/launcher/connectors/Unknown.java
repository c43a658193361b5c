package dev.waterwheel.launcher.connectors;

import java.io.IOException;
import java.sql.SQLException;
import org.apache.flink.util.ExceptionUtils;

/** Why a question about a source is open, the gravest first. */
public enum Unknown {
    NO_ANSWER("NoAnswer"),
    NO_ACCESS("NoAccess"),
    NO_POSITION("NoPosition"),
    UNCORRECTED("Uncorrected"),
    NO_TOPIC_ID("NoTopicID"),
    NO_RETENTION("NoRetention"),
    NO_LOOK("NoLook");

    /** Of the finding NotWatched. */
    public final String cause;

    Unknown(String cause) {
        this.cause = cause;
    }

    /** Takes the failure of the question whether a system has a position. The clients wrap their own IOExceptions. */
    public static Unknown after(Throwable failure) {
        if (failure instanceof IOException || failure instanceof IndexOutOfBoundsException) {
            return NO_POSITION;
        }
        return ExceptionUtils.findThrowable(failure, Unknown::isRefusal).isPresent() ? NO_ACCESS : NO_ANSWER;
    }

    private static boolean isRefusal(Throwable failure) {
        if (failure instanceof SQLException) {
            return String.valueOf(((SQLException) failure).getSQLState()).matches("28...|42000|42501");
        }
        return failure.getClass().getName().matches(".*(Authorization|Authentication)Exception");
    }
}

package dev.waterwheel.launcher.program;

/** A throwable of which only the printed form is left. It prints the same. */
public final class JavaText extends Exception {
    private static final long serialVersionUID = 1;
    private static final String CAUSED = "\nCaused by: ";

    private final String head;

    private JavaText(String head, JavaText cause) {
        super(head, cause, false, false);
        this.head = head;
    }

    public static JavaText of(String printed) {
        int next = printed.indexOf(CAUSED);
        String own = next < 0 ? printed : printed.substring(0, next);
        return new JavaText(own.split("\n\\s+at ", 2)[0].trim(), next < 0 ? null : of(printed.substring(next + CAUSED.length())));
    }

    /** The message of the innermost cause that has one, without lists of what else could be right. */
    public String telling() {
        String below = getCause() == null ? "" : ((JavaText) getCause()).telling();
        if (!below.isEmpty()) {
            return below;
        }
        String message = head.replaceFirst("^[\\w.$]+(: |$)", "");
        int end = message.indexOf("\nWas expecting");
        return (end < 0 ? message : message.substring(0, end)).replaceAll("\\s+", " ");
    }

    @Override
    public String toString() {
        return head;
    }
}

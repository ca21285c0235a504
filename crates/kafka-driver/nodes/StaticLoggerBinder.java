package org.slf4j.impl;

import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/** Takes the place of Kafka's logging, and keeps only the errors. SLF4J finds it by its name. */
public final class StaticLoggerBinder {
    /** An exception that Kafka has caught, and the calls that have led to its logging. */
    public record Logged(Throwable thrown, StackTraceElement[] caughtAt) {}

    public static final Queue<Logged> ERRORS = new ConcurrentLinkedQueue<>();

    public static StaticLoggerBinder getSingleton() { return new StaticLoggerBinder(); }

    public String getLoggerFactoryClassStr() { return "highwater"; }

    private static StackTraceElement[] framesAboveLogging() {
        return Arrays.stream(new Throwable().getStackTrace())
            .filter(frame -> !frame.getMethodName().startsWith("error"))
            .toArray(StackTraceElement[]::new);
    }

    public ILoggerFactory getLoggerFactory() {
        return name -> new SubstituteLogger(name, null, true) {
            @Override public boolean isErrorEnabled() { return true; }
            @Override public void error(String text) { error(text, new Exception("Kafka logs the error: " + text)); }
            @Override public void error(String text, Throwable cause) { error(text, new Object[] {cause}); }
            @Override public void error(String text, Object one) { error(text, new Object[] {one}); }
            @Override public void error(String text, Object one, Object two) { error(text, new Object[] {one, two}); }

            @Override public void error(String text, Object... arguments) {
                var line = MessageFormatter.arrayFormat(text, arguments);
                if (line.getThrowable() == null) error(line.getMessage());
                else ERRORS.add(new Logged(line.getThrowable(), framesAboveLogging()));
            }
        };
    }
}

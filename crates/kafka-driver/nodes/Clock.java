package org.apache.kafka.controller;

import static org.apache.kafka.controller.Reflection.proxy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/** A node's time, with the tasks of Kafka's scheduler and timers. It moves only when a step says so. */
final class Clock implements Time {
    private record Task(String name, long due, long period, Runnable work) {}

    static final long START = 1_000_000_000L;
    private static final ScheduledFuture<?> NO_FUTURE = proxy(ScheduledFuture.class, it -> {});

    private final List<Task> tasks = new ArrayList<>();
    private long now = START;

    final Timer timer = proxy(Timer.class, it -> later("", ((TimerTask) it[0]).delayMs, -1, (Runnable) it[0]));
    final KafkaScheduler scheduler = new KafkaScheduler(1, true, "") {
        @Override public ScheduledFuture<?> schedule(String name, Runnable work, long delay, long period) {
            later(name, delay, period, work);
            return NO_FUTURE;
        }
    };

    @Override public long milliseconds() { return now; }
    @Override public long nanoseconds() { return now * 1_000_000; }
    @Override public void sleep(long ms) { now += ms; }

    public void waitObject(Object on, Supplier<Boolean> until, long deadline) {
        throw new LinkageError("a step waits");
    }

    private void later(String name, long delay, long period, Runnable work) {
        tasks.add(new Task(name, now + delay, period, work));
    }

    /** Runs the tasks whose names begin in this way. Returns whether there are any. */
    boolean runAtOnce(String prefix) {
        var meant = tasks.stream().filter(it -> it.name.startsWith(prefix)).toList();
        tasks.removeAll(meant);
        meant.forEach(it -> it.work.run());
        return !meant.isEmpty();
    }

    /** Moves the clock, and runs each task that is due, once. Returns whether one of them may have written a file. */
    boolean pass(long ms) {
        now += ms;
        var due = tasks.stream().filter(it -> it.due <= now).sorted(Comparator.comparingLong(Task::due)).toList();
        tasks.removeIf(it -> it.due <= now);
        for (Task it : due) {
            if (it.period > 0 && it.period < Long.MAX_VALUE) later(it.name, it.period, it.period, it.work);
            it.work.run();
        }
        return !due.stream().allMatch(it -> it.work instanceof TimerTask);
    }
}

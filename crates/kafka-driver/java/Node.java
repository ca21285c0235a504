package highwater;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A broker or the controller: a process, and a folder that remains when the process ends. */
final class Node {
    private static final int KILL_SECONDS = 120;
    private static final int STOP_SECONDS = 300;

    final int id;
    /** The folder in `log.dirs`. */
    final Path data;
    final Syncs syncs;
    private final Path run;
    private final Reaper reaper;
    private Process process;
    private boolean paused;
    /** The registration number before the last start. */
    private long formerRegistration;
    /** Whether the controller has unfenced the broker since then. */
    private boolean admitted;

    Node(int id, Path run, Reaper reaper) {
        this.id = id;
        this.run = run;
        this.reaper = reaper;
        data = run.resolve("nodes").resolve("" + id);
        syncs = new Syncs(run.resolve(id + ".log"));
    }

    Path properties() {
        return run.resolve(id + ".properties");
    }

    long process() {
        return process.pid();
    }

    boolean isUp() {
        return process != null && process.isAlive();
    }

    boolean isPaused() {
        return paused;
    }

    /** Whether the broker runs, and has been unfenced since its last start. */
    boolean isIn(long registration, boolean isAdmitted) {
        admitted |= isAdmitted && registration != formerRegistration;
        return isUp() && admitted;
    }

    /** Starts a process that waits for a line before it runs Kafka, so that the reaper knows it first. */
    void start(long registration) throws IOException {
        formerRegistration = registration;
        admitted = false;
        File log = run.resolve(id + ".log").toFile();
        process = new ProcessBuilder(command())
                .directory(run.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log))
                .start();
        paused = false;
        reaper.started(process.pid());
        process.getOutputStream().write("go\n".getBytes());
        process.getOutputStream().close();
    }

    private List<String> command() {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return List.of(
                "sh", "-c", "read -r go && exec \"$@\" </dev/null", "node",
                java, "@" + run.resolve("java.options"), "kafka.Kafka", properties().toString());
    }

    /** Ends the process as in a crash. Its written data remains in the operating system. */
    void kill() throws InterruptedException {
        if (isUp()) {
            process.destroyForcibly();
            await(KILL_SECONDS, "did not end when it was killed");
        }
    }

    /** Shuts the broker down: it hands over its partitions, writes everything to disk and ends. */
    void stop() throws InterruptedException {
        if (paused) {
            throw Answer.refused("broker " + id + " is paused, and cannot shut down");
        }
        process.destroy();
        await(STOP_SECONDS, "does not end: it waits for the controller, or for who follows it");
    }

    private void await(int seconds, String otherwise) throws InterruptedException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            throw Answer.error("broker " + id + " " + otherwise + " (" + seconds + " s)");
        }
        reaper.ended(process.pid());
        paused = false;
    }

    void pause() throws Exception {
        signal("STOP");
        paused = true;
    }

    void resume() throws Exception {
        signal("CONT");
        paused = false;
    }

    private void signal(String name) throws Exception {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .redirectError(Redirect.INHERIT)
                .start();
        if (kill.waitFor() != 0) {
            throw Answer.error("cannot send " + name + " to broker " + id);
        }
    }
}

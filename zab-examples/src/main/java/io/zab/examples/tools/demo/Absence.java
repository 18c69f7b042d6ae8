package io.zab.examples.tools.demo;

import java.io.IOException;

/** A fault that makes a node temporarily unavailable without ending its process or notifying it. */
interface Absence {
    /** Pauses the process with SIGSTOP. */
    Absence PAUSED = new Absence() {
        @Override
        public void begin(NodeProcess node) throws IOException, InterruptedException {
            node.pause();
        }

        @Override
        public void end(NodeProcess node) throws IOException, InterruptedException {
            node.resume();
        }

        @Override
        public String toString() {
            return "SIGSTOP to";
        }
    };

    void begin(NodeProcess node) throws IOException, InterruptedException;

    void end(NodeProcess node) throws IOException, InterruptedException;
}

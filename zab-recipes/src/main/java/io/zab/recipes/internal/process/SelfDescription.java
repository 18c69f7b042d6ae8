package io.zab.recipes.internal.process;

import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.command.InstanceCommand;
import java.util.ArrayList;
import java.util.List;

/** Builds what this process reports to {@code Instances}. It reads no state. All methods run under the monitor. */
public final class SelfDescription {
    private final RecipeProcess process;
    private final List<InstanceCommand.Rejection> rejections = new ArrayList<>();

    SelfDescription(RecipeProcess process) {
        this.process = process;
    }

    /** Notes that a setting keeps its last good value. Only the latest keys are reported. */
    public void onSettingRejected(String key, long revision, String error) {
        rejections.removeIf(earlier -> earlier.key().equals(key));
        rejections.add(new InstanceCommand.Rejection(key, revision, FailureText.of(error)));
        if (rejections.size() > InstanceCommand.REJECTIONS_MAX) {
            rejections.removeFirst();
        }
    }

    public InstanceCommand.Describe describe(String host, String version) {
        Application application = process.application();
        return new InstanceCommand.Describe(
                process.settings().processId(),
                application.name(),
                application.namespace(),
                host,
                version,
                List.copyOf(rejections));
    }
}

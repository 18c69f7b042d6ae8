package io.zab.server.cli;

import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.Terminal;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code budget} command. */
@CommandLine.Command(
        name = "budget",
        description = "Show or set the recipes' memory budget. Lowering it removes nothing.")
final class BudgetCommand extends RecipeCommand {
    @CommandLine.Parameters(
            arity = "0..1",
            paramLabel = "SIZE",
            description = "The new budget, such as 512MB, or \"default\".")
    private @Nullable String size;

    BudgetCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (size != null) {
            change("POST", "/console/budget", size.getBytes(StandardCharsets.UTF_8));
        }
        Answer answer = get("/console/budget");
        Map<?, ?> state = answer.json();
        Object voter = state.get("limitingVoter");
        StringBuilder text = new StringBuilder(String.format(
                "used    %s%nbudget  %s%nlimit   %s%s",
                mib(state.get("used")),
                mib(state.get("budget")),
                mib(state.get("limit")),
                voter == null
                        ? ""
                        : ", because the heap of voter " + Terminal.escape(voter)
                                + " holds no more of this kind of data"));
        for (Map<?, ?> quota : answer.objects("entries")) {
            text.append(String.format(
                    "%nquota   %s: %s of %s",
                    Terminal.escape(quota.get("namespace")), mib(quota.get("used")), mib(quota.get("quota"))));
        }
        if (state.get("records") != null) {
            Object limit = state.get("recordLimit");
            text.append(String.format(
                    "%nrecords %s%s, outside the budget",
                    mib(state.get("records")), limit == null ? "" : " of " + mib(limit)));
        }
        return print(answer, text.toString());
    }

    private static String mib(@Nullable Object bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", Double.parseDouble(String.valueOf(bytes)) / (1 << 20));
    }
}

package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;

/** The steps that must work wherever the page is deployed. */
public final class OperatorVisit {
    static final String KEY = "shop/mode";

    private OperatorVisit() {}

    /** Signs in on the open page, sees the cluster, and adds a setting. No file may have failed to load. */
    public static void addSetting(Browser browser, String token, Coordination zab) throws Exception {
        browser.signIn(token);
        browser.awaitText("#summary", "Serving");
        browser.awaitText("#node-1", "Leader");
        browser.click("a[href='#settings?']");
        browser.click("#console-tools button");
        browser.click("dialog input");
        browser.press(KEY + "\tsale");
        browser.click("dialog .confirm");

        browser.awaitText("#console-result", "Done: add setting " + KEY);
        browser.awaitText("#console-list", KEY, "sale");
        assertThat(zab.config().get(KEY).get().orElseThrow().value()).asString().isEqualTo("sale");
        assertThat(browser.problems()).allMatch(problem -> problem.contains("status of 401"));
    }
}

package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.File;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** Reads YAML documents, and finds their parts by paths such as {@code groups/0/rules}. */
final class Documents {
    private Documents() {}

    /** Loads a file. A repeated key is an error, as in the tools that users run. */
    static Object load(File file) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        return new Yaml(options).load(contentOf(file));
    }

    static Object at(Object root, String path) {
        Object node = root;
        for (String step : path.split("/", -1)) {
            node = node instanceof List<?> list ? list.get(Integer.parseInt(step)) : ((Map<?, ?>) node).get(step);
            assertThat(node).as("%s in %s", path, root).isNotNull();
        }
        return node;
    }

    static List<?> list(Object root, String path) {
        return (List<?>) at(root, path);
    }

    static Map<?, ?> map(Object root, String path) {
        return (Map<?, ?>) at(root, path);
    }
}

package io.kvorum.config;

import io.kvorum.storage.quota.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds paths, quota prefixes and other texts that are legal, but probably not what their author meant. */
final class LikelyTypos {
    /** @param problem what follows the subject of the warning, including the remedy */
    private record Rule(Pattern pattern, String problem) {
        Rule(String regex, String problem) {
            this(Pattern.compile(regex), problem);
        }
    }

    private static final List<Rule> TEXT_RULES = List.of(
            new Rule(
                    "[\\x08\\t\\n\\f\\r]",
                    "contains a control character, such as a tab or line break. In JSON, double each backslash, as in"
                            + " \"C:\\\\temp\"."),
            new Rule("^\\h|\\h$", "begins or ends with a space, which counts as part of it. Remove the space."),
            new Rule("^[\"'\u2018\u201c]", "begins with a quote, which counts as part of it. Remove the quotes."),
            new Rule(
                    "\\$[{(]\\w|^\\$[A-Z_]{2}|%[A-Z_]{3,}%",
                    "seems to contain a variable, but variables are not expanded. Write its value instead."));

    private static final List<Rule> PREFIX_RULES = List.of(
            new Rule(
                    "\\*|[?%]$|^\\^|\\.\\+|\\[\\w-\\w",
                    "looks like a pattern, but prefixes are literal, so the quota may limit nothing. Write only the"
                            + " text with which the keys begin."),
            new Rule("^/kv/", "begins with the route /kv/, which is not part of a key. Remove it."));

    private LikelyTypos() {}

    static List<String> of(KvorumConfig config) {
        List<String> warnings = new ArrayList<>();
        Settings settings = config.settings();
        for (ConfigField<?> field : ConfigFields.all()) {
            // The warning omits the value, because a secret may have been given in place of its file.
            if (settings.get(field) instanceof String text) {
                find(TEXT_RULES, text).ifPresent(problem -> warnings.add(field.path() + " " + problem));
            }
        }
        for (Quota quota : config.storage().quotas()) {
            String subject = "The prefix " + ConfigType.show(quota.prefix()) + " in storage.quotas ";
            find(TEXT_RULES, quota.prefix())
                    .or(() -> find(PREFIX_RULES, quota.prefix()))
                    .ifPresent(problem -> warnings.add(subject + problem));
        }
        return warnings;
    }

    private static Optional<String> find(List<Rule> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(text).find())
                .map(Rule::problem)
                .findFirst();
    }
}

package io.kvorum.cluster;

import java.util.Collection;
import java.util.List;

/** Node ids as they stand in a sentence. */
public final class NodeNames {
    private NodeNames() {}

    /** Such as "a, b and c"; empty when there are none. */
    public static String listed(Collection<String> ids) {
        List<String> all = List.copyOf(ids);
        int last = all.size() - 1;
        return last < 1 ? String.join("", all) : String.join(", ", all.subList(0, last)) + " and " + all.get(last);
    }
}

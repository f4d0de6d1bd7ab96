package io.kvorum.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.Configs;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentConfigTest {
    private static final Set<String> VARIABLES = Set.of("http_proxy", "SERVICES", "JWT");
    private static final Set<String> PROPERTIES =
            Set.of("java.version", "http.proxyHost", "kvorum.memory", "kvorum.http.port", "kvorum.http.prot");

    private static KvorumConfig read(String json) {
        return DeploymentConfig.read(new JsonObject(json.replace('~', '"')), VARIABLES, PROPERTIES);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {~$schema~: ~x~, ~http~: {~port~: 1}, ~node~: {~id~: ~7~}}
            {~http.port~: ~1 ~, ~node.id~: 7, ~node.zone~: ~~}
            {~KVORUM_HTTP_PORT~: 1, ~KVORUM_NODE_ID~: 7, ~KVORUM_TOKEN~: 5, ~KVORUM_SERVICE_PORT~: 80, ~KVORUM_REPAIR~: ~~}
            {~http~: {~port~: 2}, ~node.id~: 7, ~http.port~: 1}
            {~http~: {~port~: 2}, ~node.id~: 7, ~KVORUM_HTTP_PORT~: 1}
            {~http~: {~port~: 2}, ~node.id~: 7, ~kvorum.http.port~: 1}
            {~kvorum~: {~http~: {~port~: 1}, ~node.id~: 7}, ~http~: {~port~: 2}, ~shop~: {}}
            {~kvorum.node.id~: 7, ~kvorum.http.port~: 1, ~http.port~: 2, ~shop~: 3}
            {~kvorum~: {}, ~http.port~: 2, ~KVORUM_HTTP_PORT~: 1, ~KVORUM_NODE_ID~: ~7~}
            {~http.port~: 1, ~node.id~: 7, ~PATH~: ~/~, ~http_proxy~: ~p~, ~java.version~: 17, ~http.proxyHost~: ~p~, ~kvorum.memory~: ~1g~}
            {~http~: {~port~: 1, ~proxyHost~: ~p~}, ~node~: {~id~: 7}, ~java~: {~version~: 17}, ~kvorum~: {~memory~: ~1g~}}
            {~http.port~: 1, ~node.id~: 7, ~SERVICES~: {~db~: 1}, ~JWT~: ~a.b.c~}
            {~http~: {~port~: 2, ~host~: ~shop~}, ~kvorum~: {~http~: {~port~: 1}}, ~KVORUM_NODE_ID~: 7}
            {~shop~: 3, ~kvorum~: {~http~: {~port~: 2}}, ~kvorum.http.port~: 1, ~java.version~: 17, ~KVORUM_NODE_ID~: 7}
            {~kvorum~: {~http~: {~port~: 1}}, ~java~: {~version~: 17}, ~KVORUM_NODE_ID~: 7}
            {~shop~: 3, ~kvorum~: {~http~: {~port~: 1}, ~node~: {~id~: 7}}, ~java~: {~version~: 17}}
            """)
    void the_settings_are_found_among_other_keys_and_the_last_one_wins(String json) {
        assertThat(read(json)).isEqualTo(Configs.of("http.port=1", "node.id=7"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {~clustr~: {~peers~: ~a=h:1~}}   | did you mean "cluster"?
            {~dataDir~: ~/data~}             | did you mean "node.dataDir"?
            {~http~: {~prot~: 1}}            | did you mean "http.port"?
            {~kvorum.http.prot~: 1}          | did you mean "http.port"?
            {~kvorum~: {~shop~: 1}}          | unknown setting shop
            {~KVORUM_PORT~: 1}               | did you mean "KVORUM_HTTP_PORT"?
            {~shop~: {}}                     | put the node's settings under "kvorum"
            {~http~: 8080}                   | http must be a JSON object
            {~KVORUM_NODE_ZONE~: 1.10}       | put the value in quotes
            {~tls~: {~mode~: true}}          | one of off, optional, required, got true
            {~TLS~: {~mode~: ~required~}}    | did you mean "tls"?
            {~JWT~: {~issuer~: ~a~}}         | did you mean "jwt"?
            {~KVORUM~: {~node.id~: 7}}       | unknown setting KVORUM
            {~CONFLICTS~: ~siblings~}        | did you mean "conflicts"?
            {~shop~: 3, ~kvorum.http.port~: 1} | under "kvorum", with at least one that is not also a system property
            {~http.host~: ~a~, ~kvorum~: {~http~: {~port~: 1}}, ~java~: {~version~: 17}} | "http.host" may be the node's or the application's
            """)
    void a_key_that_may_be_meant_for_the_node_is_not_ignored(String json, String message) {
        assertThatThrownBy(() -> read(json)).isInstanceOf(ConfigException.class).hasMessageContaining(message);
    }
}

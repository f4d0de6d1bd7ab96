package io.kvorum.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.MutablePropertyValues;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.oauth2.client.authentication.OAuth2AuthenticationToken;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUserAuthority;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.security.web.csrf.DefaultCsrfToken;
import org.springframework.security.web.savedrequest.HttpSessionRequestCache;
import org.springframework.session.SaveMode;
import org.springframework.ui.ModelMap;
import org.springframework.util.SerializationUtils;
import org.springframework.validation.DataBinder;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.context.request.SessionScope;
import org.springframework.web.servlet.FlashMap;

class AttributeSerializerTest {
    private final AttributeSerializer serializer = allowing();

    record Cart(String item) implements Serializable {}

    static final class Alarm implements Serializable {
        static final AtomicBoolean READ = new AtomicBoolean();

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            READ.set(true);
        }
    }

    record Handler() implements InvocationHandler, Serializable {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) {
            return 0;
        }
    }

    private static AttributeSerializer allowing(String... patterns) {
        return new AttributeSerializer(List.of(patterns), AttributeSerializerTest.class.getClassLoader());
    }

    static Stream<Object> usualAttributes() throws Exception {
        return Stream.of(
                "",
                List.of(1, 2L, 'c', true, new BigDecimal("1.5"), UUID.randomUUID(), Locale.GERMANY),
                Map.of("at", ZonedDateTime.parse("2030-01-01T00:00+01:00[Europe/Paris]")),
                TimeZone.getTimeZone("Europe/Paris"),
                EnumSet.of(DayOfWeek.MONDAY),
                new HashSet<>(Set.of("a")),
                new ConcurrentHashMap<>(Map.of("a", "b")),
                new byte[100_000],
                new DefaultCsrfToken("X-CSRF-TOKEN", "_csrf", "token"),
                new ConcurrentLinkedQueue<>(List.of(TimeUnit.DAYS)),
                new ConcurrentSkipListMap<>(Map.of("a", "b")),
                new LinkedBlockingDeque<>(List.of(1)),
                ConcurrentHashMap.newKeySet(),
                InetAddress.getLoopbackAddress(),
                Pattern.compile("a+"),
                new ModelMap("status", HttpStatus.OK),
                MediaType.valueOf("text/plain;charset=UTF-8"),
                new HttpHeaders(),
                formErrors(),
                formLogin(),
                oidcLogin(),
                savedRequest(),
                flashAttributes(),
                OAuth2AuthorizationRequest.authorizationCode()
                        .authorizationUri("https://login.example/authorize")
                        .clientId("shop")
                        .scope("openid")
                        .attributes(Map.of("nonce", "n"))
                        .build());
    }

    private static Object formErrors() {
        DataBinder form = new DataBinder(new AtomicInteger());
        form.bind(new MutablePropertyValues(Map.of("plain", "no number")));
        assertThat(form.getBindingResult().hasFieldErrors()).isTrue();
        return form.getBindingResult();
    }

    private static Object formLogin() {
        UserDetails user = User.withUsername("ada").password("x").roles("USER").build();
        var login = UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities());
        login.setDetails(new WebAuthenticationDetails("127.0.0.1", "id"));
        return new SecurityContextImpl(login);
    }

    private static Object oidcLogin() throws Exception {
        OidcIdToken token = OidcIdToken.withTokenValue("token")
                .subject("ada")
                .issuedAt(Instant.EPOCH)
                .claim("iss", URI.create("http://127.0.0.1/").toURL())
                .claim("groups", new net.minidev.json.JSONArray().appendElement("staff"))
                .build();
        DefaultOidcUser user = new DefaultOidcUser(List.of(new OidcUserAuthority(token)), token);
        return new SecurityContextImpl(new OAuth2AuthenticationToken(user, user.getAuthorities(), "shop"));
    }

    private static Object savedRequest() {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", "/cart");
        request.setCookies(new jakarta.servlet.http.Cookie("a", "b"));
        request.addParameter("page", "2");
        HttpSessionRequestCache cache = new HttpSessionRequestCache();
        cache.saveRequest(request, new MockHttpServletResponse());
        return cache.getRequest(request, new MockHttpServletResponse());
    }

    private static Object flashAttributes() {
        FlashMap flash = new FlashMap().addTargetRequestParam("page", "2");
        flash.put("message", "Saved");
        return new CopyOnWriteArrayList<>(List.of(flash));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("usualAttributes")
    void usual_attribute_needs_no_property(Object value) throws IOException {
        assertThat(serializer.deserialize(serializer.serialize("a", value))).hasSameClassAs(value);
    }

    @Test
    void failed_login_is_stored_whatever_its_cause_holds() throws IOException {
        Exception cause = new HttpServerErrorException(HttpStatus.BAD_GATEWAY, "Down", HttpHeaders.EMPTY, null, null);
        byte[] stored = serializer.serialize("a", new BadCredentialsException("Wrong", cause));

        assertThat((Throwable) serializer.deserialize(stored))
                .isInstanceOf(BadCredentialsException.class)
                .hasMessage("Wrong")
                .hasRootCauseMessage(cause.toString());
    }

    @Test
    void class_of_the_application_is_refused_with_the_property_that_allows_it() {
        assertThatThrownBy(() -> serializer.serialize("cart", List.of(new Cart("tea"))))
                .hasMessage("The session attribute \"cart\" cannot be stored: the class " + Cart.class.getName()
                        + " is not allowed. Add it, or its package, to kvorum.session.allowed-classes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.kvorum.spring.session.AttributeSerializerTest$Cart",
                "io.kvorum.spring.session.*",
                "io.kvorum.**"
            })
    void allowed_class_of_the_application_is_read(String pattern) throws IOException {
        AttributeSerializer wider = allowing(pattern);
        Cart[] carts = {new Cart("tea")};
        assertThat(wider.deserialize(wider.serialize("cart", carts))).isEqualTo(carts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "**", "c*", "a.B;*", "maxdepth=1000", "java.base/*", "com.shop.", ""})
    void pattern_that_is_no_class_or_package_is_refused(String pattern) {
        assertThatThrownBy(() -> allowing(pattern))
                .hasMessageStartingWith("kvorum.session.allowed-classes contains an invalid pattern");
    }

    @Test
    void code_of_a_class_that_is_not_allowed_never_runs() {
        byte[] stored = SerializationUtils.serialize(new HashMap<>(Map.of("a", new Serializable[] {new Alarm()})));
        assertThatThrownBy(() -> serializer.deserialize(stored)).hasMessageContaining("Alarm is not allowed");
        assertThat(Alarm.READ).isFalse();
    }

    @Test
    void proxy_is_refused_although_its_interface_and_handler_are_allowed() {
        Object proxy =
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Comparable.class}, new Handler());
        assertThatThrownBy(() -> allowing("io.kvorum.**").serialize("a", proxy)).hasMessageContaining("not allowed");
    }

    @Test
    void object_that_is_not_serializable_is_named() {
        assertThatThrownBy(() -> serializer.serialize("a", List.of(new Object())))
                .hasMessageContaining("java.lang.Object does not implement java.io.Serializable");
    }

    @Test
    void refusal_names_all_classes_of_all_attributes() {
        SessionAttributes attributes = new SessionAttributes(serializer, SaveMode.ON_SET_ATTRIBUTE, Map.of());
        attributes.set("a", List.of(new Cart("tea"), new Object(), new Handler(), Optional.empty()));
        attributes.set("b", new Alarm());

        assertThatThrownBy(() -> attributes.changes(Instant.EPOCH, Optional.empty()))
                .hasMessageContainingAll("$Cart", "$Handler", "$Alarm", "java.lang.Object, java.util.Optional");
    }

    static final class Wizard implements DisposableBean, Serializable {
        @Override
        public void destroy() {}
    }

    @Test
    void session_bean_is_stored_without_its_destruction_callback_which_no_pattern_allows() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerScope("session", new SessionScope());
        beans.registerBeanDefinition("wizard", new RootBeanDefinition(Wizard.class, "session", Wizard::new));
        MockHttpServletRequest request = new MockHttpServletRequest();
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
        try {
            beans.getBean("wizard");
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
        AttributeSerializer wide = allowing("io.kvorum.**", "org.springframework.**");
        SessionAttributes attributes = new SessionAttributes(wide, SaveMode.ON_SET_ATTRIBUTE, Map.of());
        for (String name : Collections.list(request.getSession().getAttributeNames())) {
            attributes.set(name, request.getSession().getAttribute(name));
        }
        byte[] callback = SerializationUtils.serialize(request.getSession()
                .getAttribute(ServletRequestAttributes.DESTRUCTION_CALLBACK_NAME_PREFIX + "wizard"));

        assertThat(attributes.changes(Instant.EPOCH, Optional.empty()).set()).containsOnlyKeys("wizard");
        assertThatThrownBy(() -> wide.deserialize(callback))
                .hasMessageContaining("DisposableBeanAdapter is never allowed");
    }

    @Test
    void serializer_of_the_application_leaves_earlier_attributes_readable() throws IOException {
        byte[] earlier = serializer.serialize("a", 7);
        serializer.use(new TextSerializer());

        assertThat(serializer.serialize("a", "tea")).asString(UTF_8).isEqualTo("tea");
        assertThat(serializer.deserialize("tea".getBytes(UTF_8))).isEqualTo("tea");
        assertThat(serializer.deserialize(earlier)).isEqualTo(7);
    }

    @Test
    void nested_arrays_share_one_limit() {
        byte[] stored = SerializationUtils.serialize(new Object[] {new Object[0]});
        int outerLengthAt = SerializationUtils.serialize(new Object[0]).length - Integer.BYTES;
        ByteBuffer.wrap(stored)
                .putInt(outerLengthAt, stored.length * 5)
                .putInt(stored.length - Integer.BYTES, stored.length * 5);
        assertThatThrownBy(() -> serializer.deserialize(stored)).hasMessageContaining("declares an array");
    }

    @Test
    void array_longer_than_its_bytes_is_not_allocated() {
        byte[] stored = SerializationUtils.serialize(new long[0]);
        ByteBuffer.wrap(stored).putInt(stored.length - Integer.BYTES, 2_000_000_000);
        assertThatThrownBy(() -> serializer.deserialize(stored)).hasMessageContaining("array of 2000000000 elements");
    }
}

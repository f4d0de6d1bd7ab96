package io.kvorum.spring.serialization;

import java.io.ObjectInputFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The classes that a stored value may hold. Whoever can write a key must not be able to run code in the applications that read it. */
final class AllowedClasses {
    /** Narrower than the JDK's patterns, which can also allow everything. */
    private static final Pattern CLASS_OR_PACKAGE =
            Pattern.compile("\\p{javaJavaIdentifierPart}+(\\.\\p{javaJavaIdentifierPart}+)*(\\.\\*\\*?)?");

    private static final List<String> JDK = List.of(
            "java.io.File",
            "java.io.IOException",
            "java.lang.*",
            "java.math.*",
            "java.net.Inet*",
            "java.net.URI",
            // The issuer in an ID token of OpenID Connect.
            "java.net.URL",
            "java.security.cert.Certificate$CertificateRep",
            "java.sql.Date",
            "java.sql.Time",
            "java.sql.Timestamp",
            "java.text.*",
            "java.time.**",
            "java.util.*",
            "java.util.concurrent.ArrayBlockingQueue",
            "java.util.concurrent.Concurrent*",
            "java.util.concurrent.CopyOnWrite*",
            "java.util.concurrent.Linked*",
            "java.util.concurrent.PriorityBlockingQueue",
            "java.util.concurrent.Semaphore*",
            "java.util.concurrent.TimeUnit",
            "java.util.concurrent.atomic.*",
            "java.util.concurrent.locks.*",
            "java.util.regex.Pattern",
            "javax.security.auth.x500.X500Principal",
            "sun.security.x509.X509CertImpl",
            "sun.util.calendar.ZoneInfo");

    /** Logins, saved requests, CSRF tokens, flash attributes, form errors and value types. */
    private static final List<String> SPRING = List.of(
            "org.springframework.context.support.DefaultMessageSourceResolvable",
            "org.springframework.dao.*",
            "org.springframework.data.domain.*",
            "org.springframework.data.geo.*",
            "org.springframework.http.*",
            "org.springframework.security.access.AccessDeniedException",
            "org.springframework.security.authentication.**",
            "org.springframework.security.authorization.AuthorityAuthorizationDecision",
            "org.springframework.security.authorization.AuthorizationDecision",
            "org.springframework.security.authorization.AuthorizationDeniedException",
            "org.springframework.security.core.**",
            "org.springframework.security.ldap.userdetails.*",
            "org.springframework.security.oauth2.**",
            "org.springframework.security.saml2.**",
            "org.springframework.security.web.**",
            "org.springframework.ui.*",
            "org.springframework.util.LinkedCaseInsensitiveMap*",
            "org.springframework.util.LinkedMultiValueMap",
            "org.springframework.util.MimeType",
            "org.springframework.util.MultiValueMapAdapter",
            "org.springframework.util.UnmodifiableMultiValueMap",
            "org.springframework.util.unit.*",
            "org.springframework.validation.*",
            "org.springframework.validation.beanvalidation.SpringValidatorAdapter$*",
            "org.springframework.validation.support.*",
            "org.springframework.web.servlet.FlashMap",
            "org.springframework.web.servlet.mvc.support.RedirectAttributesModelMap",
            "org.springframework.web.util.HierarchicalUriComponents*",
            "org.springframework.web.util.HttpSessionMutexListener$Mutex",
            "org.springframework.web.util.OpaqueUriComponents",
            "org.springframework.web.util.UriComponents",
            // The arguments of a form error include the enums of its constraint.
            "jakarta.validation.constraints.*",
            "org.hibernate.validator.constraints.*",
            "com.nimbusds.jose.shaded.gson.internal.LinkedTreeMap",
            "com.nimbusds.oauth2.sdk.util.OrderedJSONObject",
            "net.minidev.json.JSONArray",
            "net.minidev.json.JSONObject");

    /** What JPA entities, JSON trees and pages bring along. */
    private static final List<String> DATA = List.of(
            "com.fasterxml.jackson.databind.node.*",
            "tools.jackson.databind.node.*",
            "org.hibernate.collection.spi.AbstractPersistentCollection",
            "org.hibernate.collection.spi.Persistent*",
            // A relation that was not loaded. The proxy names the getter of its id only to recognize calls to it.
            "org.hibernate.proxy.AbstractSerializableProxy",
            "org.hibernate.proxy.HibernateProxy",
            "org.hibernate.proxy.pojo.bytebuddy.SerializableProxy",
            SerializableUnpaged.class.getName());

    /** These call a method, or load code, that their fields name. No pattern of the application allows them. */
    private static final Set<String> FORBIDDEN = Set.of(
            "com.fasterxml.jackson.databind.node.POJONode",
            "com.sun.org.apache.xalan.internal.xsltc.trax.TemplatesImpl",
            "org.apache.commons.beanutils.BeanComparator",
            "org.apache.commons.collections.functors.InvokerTransformer",
            "org.apache.commons.collections4.functors.InvokerTransformer",
            "org.codehaus.groovy.runtime.MethodClosure",
            "org.springframework.aop.aspectj.AbstractAspectJAdvice",
            "org.springframework.beans.factory.support.DisposableBeanAdapter",
            "org.springframework.core.SerializableTypeWrapper$MethodInvokeTypeProvider",
            "org.springframework.transaction.jta.JtaTransactionManager",
            "tools.jackson.databind.node.POJONode");

    private final String property;
    private final ObjectInputFilter patterns;

    /** Every request reads the same few classes, and the patterns are tried one by one. */
    private final Map<Class<?>, Boolean> verdicts = new ConcurrentHashMap<>();

    AllowedClasses(String property, List<String> ofApplication) {
        this.property = property;
        for (String pattern : ofApplication) {
            if (!CLASS_OR_PACKAGE.matcher(pattern).matches()) {
                throw new IllegalArgumentException(property + " contains an invalid pattern \"" + pattern
                        + "\". Specify a class (com.shop.Cart), a package (com.shop.*), or a"
                        + " package and its subpackages (com.shop.**)");
            }
        }
        this.patterns = ObjectInputFilter.Config.createFilter(Stream.of(JDK, SPRING, DATA, ofApplication)
                .flatMap(List::stream)
                .collect(Collectors.joining(";")));
    }

    /** For an array, the class of its elements counts. */
    boolean allows(Class<?> type) {
        return verdicts.computeIfAbsent(type, this::matches);
    }

    private boolean matches(Class<?> type) {
        Class<?> element = elementType(type);
        if (FORBIDDEN.contains(element.getName())) {
            return false;
        }
        if (element.getName().contains("$HibernateProxy") && element.getSuperclass() != null) {
            // The name of a proxy is generated, so the application can only name its entity.
            return element.getName().startsWith(element.getSuperclass().getName() + "$")
                    && matches(element.getSuperclass());
        }
        return element.isPrimitive()
                || patterns.checkInput(new ClassInfo(type, -1, 0, 0, 0)) == ObjectInputFilter.Status.ALLOWED
                // An array of an interface holds nothing but its elements, and each of those is checked.
                || (type.isArray() && element.isInterface());
    }

    private record ClassInfo(Class<?> serialClass, long arrayLength, long depth, long references, long streamBytes)
            implements ObjectInputFilter.FilterInfo {}

    /** What is wrong with these classes, with the remedy; empty when all are allowed. */
    List<String> refusals(List<Class<?>> types) {
        Map<Boolean, List<String>> byForbidden = types.stream()
                .filter(type -> !allows(type))
                .map(type -> elementType(type).getName())
                .distinct()
                .collect(Collectors.partitioningBy(FORBIDDEN::contains));
        List<String> refusals = new ArrayList<>();
        List<String> missing = byForbidden.get(false);
        if (missing.size() == 1) {
            refusals.add("the class " + missing.get(0) + " is not allowed. Add it, or its package, to " + property);
        } else if (!missing.isEmpty()) {
            refusals.add(missing.size() + " classes are not allowed (" + String.join(", ", missing)
                    + "). Add them, or their packages, to " + property);
        }
        for (String name : byForbidden.get(true)) {
            refusals.add("the class " + name
                    + " is never allowed, because deserializing it can run arbitrary code. Store plain"
                    + " data instead");
        }
        return refusals;
    }

    private static Class<?> elementType(Class<?> type) {
        return type.isArray() ? elementType(type.getComponentType()) : type;
    }
}

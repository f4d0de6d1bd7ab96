package io.kvorum.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/** Binds and converts changed properties as a start would, without touching the running beans or their environment. */
final class RefreshCheck {
    private final ConfigurableListableBeanFactory beans;
    private final ConfigurableEnvironment previous;
    private final ConfigurableEnvironment next;
    private final Map<ConfigurationPropertiesBean, List<ConfigurationPropertyName>> changed = new LinkedHashMap<>();

    RefreshCheck(
            ConfigurableApplicationContext context, ConfigurableEnvironment previous, ConfigurableEnvironment next) {
        this.beans = context.getBeanFactory();
        this.previous = previous;
        this.next = next;
        List<ConfigurationPropertyName> names = Stream.concat(names(previous), names(next))
                .distinct()
                .filter(name -> differs("${" + name + "}"))
                .map(name -> ConfigurationPropertyName.adapt(name, '.'))
                .toList();
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            ConfigurationPropertyName prefix =
                    ConfigurationPropertyName.of(bean.getAnnotation().prefix());
            names.stream().filter(prefix::isAncestorOf).forEach(name -> changed.computeIfAbsent(
                            bean, unused -> new ArrayList<>())
                    .add(name.subName(prefix.getNumberOfElements())));
        }
    }

    private static Stream<String> names(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> enumerable
                        ? Stream.of(enumerable.getPropertyNames())
                        : Stream.empty());
    }

    private boolean differs(String placeholders) {
        try {
            return !previous.resolvePlaceholders(placeholders).equals(next.resolvePlaceholders(placeholders));
        } catch (IllegalArgumentException circularReference) {
            return true;
        }
    }

    /** The affected {@code @ConfigurationProperties} beans, each with the changed names below its prefix. */
    Map<ConfigurationPropertiesBean, List<ConfigurationPropertyName>> changedProperties() {
        return changed;
    }

    /** Throws what the start would throw. */
    void run() {
        check("logging.level", environment -> Binder.get(environment)
                .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class)));
        changed.keySet().forEach(bean -> check(bean.getName(), environment -> bind(bean, environment)));
        for (String name : beans.getBeanDefinitionNames()) {
            for (TypeDescriptor target : valueTargets(name)) {
                String text = target.getAnnotation(Value.class).value();
                if (differs(text)) {
                    check(
                            text + " in " + name,
                            environment -> convert(environment.resolveRequiredPlaceholders(text), target));
                }
            }
        }
    }

    /** A new instance of the bean as a start would bind it. Empty if that is unknown, or if the running bean is never rebound. */
    Optional<Object> freshInstance(ConfigurationPropertiesBean bean) {
        String type = bean.getInstance().getClass().getName();
        // A factory method may set defaults of its own. The one for a gateway's routes sets none.
        boolean hasKnownDefaults = beans.getMergedBeanDefinition(bean.getName()).getFactoryMethodName() == null
                || type.equals("org.springframework.cloud.gateway.config.GatewayProperties");
        Set<String> excluded =
                StringUtils.commaDelimitedListToSet(next.getProperty("spring.cloud.refresh.never-refreshable"));
        boolean isRebound = bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT
                && !excluded.contains(type)
                && !excluded.contains(bean.getName());
        return hasKnownDefaults && isRebound ? Optional.of(bind(bean, next)) : Optional.empty();
    }

    boolean isDeleted(ConfigurationPropertiesBean bean, ConfigurationPropertyName name) {
        return !next.containsProperty(
                ConfigurationPropertyName.of(bean.getAnnotation().prefix())
                        .append(name)
                        .toString());
    }

    /** A trial that also fails on the running configuration says nothing, as for a bean that only its factory method can create. */
    private void check(String subject, Consumer<ConfigurableEnvironment> trial) {
        failure(trial, next)
                .filter(unused -> failure(trial, previous).isEmpty())
                .ifPresent(cause -> {
                    throw new IllegalStateException("Invalid configuration for " + subject, cause);
                });
    }

    private static Optional<RuntimeException> failure(
            Consumer<ConfigurableEnvironment> trial, ConfigurableEnvironment environment) {
        try {
            trial.accept(environment);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
    }

    @SuppressWarnings("unchecked") // the new instance is of the target's own class
    private Object bind(ConfigurationPropertiesBean bean, ConfigurableEnvironment environment) {
        Bindable<Object> running = (Bindable<Object>) bean.asBindTarget();
        Bindable<Object> target = running.getBindMethod() == BindMethod.VALUE_OBJECT
                ? running
                : running.withExistingValue(BeanUtils.instantiateClass(ClassUtils.getUserClass(bean.getInstance())));
        ApplicationConversionService converters = new ApplicationConversionService();
        ApplicationConversionService.addBeans(converters, beans, ConfigurationPropertiesBinding.VALUE);
        List<ConversionService> services = Stream.concat(
                        Stream.of(converters), Stream.ofNullable(beans.getConversionService()))
                .toList();
        return new Binder(
                        ConfigurationPropertySources.get(environment),
                        new PropertySourcesPlaceholdersResolver(environment),
                        services,
                        beans::copyRegisteredEditorsTo,
                        null,
                        null)
                .bindOrCreate(bean.getAnnotation().prefix(), target, handler(bean));
    }

    private BindHandler handler(ConfigurationPropertiesBean bean) {
        BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
        if (bean.getAnnotation().ignoreInvalidFields()) {
            handler = new IgnoreErrorsBindHandler(handler);
        }
        if (!bean.getAnnotation().ignoreUnknownFields()) {
            handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
        }
        List<Object> validators = new ArrayList<>(List.of(bean.getInstance()));
        if (beans.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
            validators.add(beans.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME));
        }
        if (bean.asBindTarget().getAnnotation(Validated.class) != null) {
            validators.add(beans.getBeanProvider(Validator.class).getIfUnique());
        }
        return new ValidationBindHandler(
                handler,
                validators.stream()
                        .filter(Validator.class::isInstance)
                        .map(Validator.class::cast)
                        .toArray(Validator[]::new));
    }

    /** An expression is not evaluated, because it may call anything. */
    private void convert(String value, TypeDescriptor target) {
        if (!value.contains("#{")) {
            beans.getTypeConverter().convertIfNecessary(value, target.getType(), target);
        }
    }

    /** The fields and parameters with {@code @Value} through which a bean is created. */
    private List<TypeDescriptor> valueTargets(String name) {
        RootBeanDefinition definition = (RootBeanDefinition) beans.getMergedBeanDefinition(name);
        Class<?> type = definition.isAbstract() ? null : beans.getType(name, false);
        if (type == null) {
            return List.of();
        }
        List<TypeDescriptor> targets = new ArrayList<>();
        List<Executable> injected = new ArrayList<>();
        try {
            ReflectionUtils.doWithFields(
                    type,
                    field -> targets.add(new TypeDescriptor(field)),
                    field -> field.isAnnotationPresent(Value.class));
            Method factory = definition.getResolvedFactoryMethod();
            injected.addAll(
                    factory != null
                            ? List.of(factory)
                            : List.of(ClassUtils.getUserClass(type).getDeclaredConstructors()));
        } catch (LinkageError | IllegalStateException missingOptionalLibrary) {
            return List.of();
        }
        injected.stream()
                .flatMap(executable -> Stream.of(executable.getParameters()))
                .filter(parameter -> parameter.isAnnotationPresent(Value.class))
                .forEach(parameter -> targets.add(new TypeDescriptor(MethodParameter.forParameter(parameter))));
        return targets;
    }
}

package io.kvorum.spring.config;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The values that a refresh is about to replace in {@code @ConfigurationProperties} beans. Binding the previous configuration again does
 * not undo a property that it never had.
 */
final class BeanSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(BeanSnapshot.class);

    private final List<Runnable> undo = new ArrayList<>();

    /** The names are relative to the prefix of their bean. */
    BeanSnapshot(Map<ConfigurationPropertiesBean, List<ConfigurationPropertyName>> changed) {
        changed.forEach((bean, names) -> names.forEach(name -> attempt(
                () -> save(bean.getInstance(), name),
                "Could not save the current value of " + name + " in the bean " + bean.getName()
                        + ". That value will not be restored if the configuration refresh fails")));
    }

    private void save(Object object, ConfigurationPropertyName name) {
        if (object instanceof Map<?, ?> map) {
            saveEntries(map);
            if (name.getNumberOfElements() > 1) {
                save(map.get(name.getElement(0, ConfigurationPropertyName.Form.ORIGINAL)), name.subName(1));
            }
        } else if (object instanceof Collection<?> collection) {
            saveElements(collection);
        } else if (object != null && !name.isEmpty()) {
            saveProperty(new BeanWrapperImpl(object), name);
        }
    }

    private void saveProperty(BeanWrapper bean, ConfigurationPropertyName name) {
        firstProperty(bean, name).ifPresent(property -> {
            Object value = bean.getPropertyValue(property);
            save(value, name.subName(1));
            if (bean.isWritableProperty(property)) {
                undo.add(() -> bean.setPropertyValue(property, value));
            }
        });
    }

    /** The readable property to which the first element of the name binds. */
    static Optional<String> firstProperty(BeanWrapper bean, ConfigurationPropertyName name) {
        return Stream.of(bean.getPropertyDescriptors())
                .map(PropertyDescriptor::getName)
                .filter(name.getElement(0, ConfigurationPropertyName.Form.UNIFORM)::equalsIgnoreCase)
                .filter(bean::isReadableProperty)
                .findFirst();
    }

    private <K, V> void saveEntries(Map<K, V> map) {
        Map<K, V> entries = new LinkedHashMap<>(map);
        undo.add(() -> {
            map.keySet().retainAll(entries.keySet());
            map.putAll(entries);
        });
    }

    private <E> void saveElements(Collection<E> collection) {
        List<E> elements = new ArrayList<>(collection);
        undo.add(() -> {
            collection.clear();
            collection.addAll(elements);
        });
    }

    void restore() {
        undo.forEach(step -> attempt(step, "Could not roll back a bean property after a failed configuration refresh"));
    }

    /** Getters and setters may throw, and collections may be immutable. That must not stop the other steps. */
    private static void attempt(Runnable step, String failure) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.debug(failure, e);
        }
    }
}

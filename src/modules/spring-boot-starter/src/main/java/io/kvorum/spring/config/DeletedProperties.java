package io.kvorum.spring.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ObjectUtils;

/** Resets deleted properties in a running bean. Spring Cloud binds only those that exist, so a gateway would keep serving its last route. */
final class DeletedProperties {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedProperties.class);

    private DeletedProperties() {}

    static void reset(RefreshCheck check) {
        check.changedProperties().forEach((bean, names) -> {
            List<ConfigurationPropertyName> deleted =
                    names.stream().filter(name -> check.isDeleted(bean, name)).toList();
            try {
                if (!deleted.isEmpty()) {
                    check.freshInstance(bean)
                            .ifPresent(fresh -> deleted.forEach(name -> reset(bean.getInstance(), fresh, name)));
                }
            } catch (RuntimeException e) {
                String list = deleted.stream().map(Object::toString).collect(Collectors.joining(", "));
                LOG.warn(
                        "Cannot reset deleted properties ({}) in the bean {}, so it may keep the old values until"
                                + " the application restarts",
                        ImportedProperties.printable(list),
                        bean.getName(),
                        e);
            }
        });
    }

    /**
     * Copies one property, or the list or map that contains it.
     *
     * @param fresh a new instance of the bean, bound to the new configuration
     */
    @SuppressWarnings("unchecked") // both values come from the same getter
    private static void reset(Object running, Object fresh, ConfigurationPropertyName name) {
        BeanWrapper bean = new BeanWrapperImpl(running);
        BeanSnapshot.firstProperty(bean, name).ifPresent(property -> {
            Object value = bean.getPropertyValue(property);
            Object wanted = new BeanWrapperImpl(fresh).getPropertyValue(property);
            boolean isBoundWhole = value instanceof Record
                    || value instanceof Map
                    || value instanceof Collection
                    || ObjectUtils.isArray(value);
            if (!isBoundWhole && name.getNumberOfElements() > 1 && value != null && wanted != null) {
                reset(value, wanted, name.subName(1));
            } else if (bean.isWritableProperty(property)) {
                bean.setPropertyValue(property, wanted);
            } else if (value instanceof Map<?, ?> map && wanted instanceof Map<?, ?> remaining) {
                map.keySet().retainAll(remaining.keySet());
                ((Map<Object, Object>) map).putAll(remaining);
            } else if (value instanceof Collection<?> collection && wanted instanceof Collection<?> remaining) {
                List<Object> elements = new ArrayList<>(remaining);
                collection.clear();
                ((Collection<Object>) collection).addAll(elements);
            }
        });
    }
}

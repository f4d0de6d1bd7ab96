package io.kvorum.bus;

/**
 * A JSON number whose exponent is too large for a {@code BigDecimal}, kept as its text. Jackson writes an unknown
 * subclass of {@code Number} with {@link #toString}, so the text is preserved. The nearest {@code double} would be
 * written as 0.0, or as the string "Infinity".
 */
final class NumberLiteral extends Number {
    private static final long serialVersionUID = 1L;

    private final String text;

    NumberLiteral(String text) {
        this.text = text;
    }

    @Override
    public int intValue() {
        return (int) doubleValue();
    }

    @Override
    public long longValue() {
        return (long) doubleValue();
    }

    @Override
    public float floatValue() {
        return (float) doubleValue();
    }

    @Override
    public double doubleValue() {
        return Double.parseDouble(text);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof NumberLiteral other && text.equals(other.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}

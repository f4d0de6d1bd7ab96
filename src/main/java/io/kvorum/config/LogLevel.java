package io.kvorum.config;

/** Log levels, from least to most severe. */
public enum LogLevel {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR
}

/** What the command line needs on Windows: arguments and a console that bypass code pages, and the quoting rules of programs and cmd. */
package io.kvorum.cli.windows;

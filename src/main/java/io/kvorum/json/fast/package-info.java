/**
 * The fast path for JSON: hand-written code that scans, checks, escapes and writes bytes, and knows no domain type.
 *
 * <p><b>Why it exists.</b> Values have up to megabytes, and a restart reads millions of records. Jackson turns each string into characters
 * and back, and a parser with its maps took a quarter of a batching client's time. This code goes from bytes to bytes, often eight at a
 * time ({@code ByteScan}).
 *
 * <p><b>Where the formats are.</b> A format's order of members stays beside its domain type. The readers extend {@code FastReader}:
 * {@code version.FastLine} for records, {@code json.FastObject} for request bodies, and {@code client.http.FastAnswers} for responses.
 * The writers, such as {@code version.FastLineWriter} and {@code request.AnswerJson}, append to a {@code FastJson}. {@code FastDocument}
 * checks a client's JSON value, which is passed on as it was spelled.
 *
 * <p><b>What it accepts.</b> A reader accepts only the usual form of its format, and only input that the Jackson-based code accepts with
 * the same result. A writer spells everything as Jackson's generator does, because released versions wrote their files with it.
 *
 * <p><b>How it falls back.</b> A reader never rejects input. For anything unusual, valid or not, it returns null or false, and its caller
 * parses the same bytes again with Jackson. Every error message therefore comes from the parser.
 *
 * <p><b>How it is tested.</b> {@code FastLineTest}, {@code FastObjectTest}, {@code FastAnswersTest} and {@code FastJsonTest} compare each
 * fast path with the Jackson-based code. {@code RecordFuzzTest}, {@code BodyFuzzTest} and {@code ClientFuzzTest} add mutated input.
 */
package io.kvorum.json.fast;

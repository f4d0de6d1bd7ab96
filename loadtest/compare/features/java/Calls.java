/** The features of one client. */
interface Calls {
    /** Does what the row needs beforehand, and returns the part that is timed. */
    Call prepare(Row row) throws Exception;

    interface Call {
        void run() throws Exception;
    }
}

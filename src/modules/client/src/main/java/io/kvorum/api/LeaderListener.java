package io.kvorum.api;

/**
 * Notified when a {@link Candidate} gains or loses leadership. The two calls alternate. If {@link #elected} is still
 * running when leadership ends, its thread is interrupted. If it still does not return, {@link #revoked} is called
 * concurrently on another thread, within a second of the loss. The candidate campaigns again once both have returned.
 *
 * <p>A candidate's {@code resign()} and {@code close()} wait up to 5 seconds for the listener. {@code revoked} may call
 * {@code System.exit}.
 */
public interface LeaderListener {

    /**
     * Called when the candidate becomes the leader. If this method throws, the candidate resigns.
     *
     * @param token the {@link FencedLock#token() fencing token}
     */
    void elected(long token);

    /**
     * Called when the candidate is no longer the leader and must stop the leader's work. After a resignation, the next
     * leader is elected once this method returns, or at the latest when the lease and margin have expired.
     */
    void revoked(String reason);
}

package io.kvorum.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IdleTimeoutTest {
    private static final long SILENCE = 800;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final IdleTimeout watch = new IdleTimeout(SILENCE, scheduler);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            clock.advanceMillis(10);
            while (scheduler.runOne()) {}
        }
    }

    @Test
    void a_connection_that_says_nothing_is_closed_after_its_time_and_at_most_an_eighth_more() {
        watch.add(channel);
        pass(SILENCE);
        assertThat(channel.isOpen()).isTrue();
        pass(SILENCE / 8);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void a_connection_that_says_something_now_and_then_stays_and_what_it_says_is_passed_on() {
        watch.add(channel);
        for (int i = 0; i < 10; i++) {
            pass(SILENCE - 100);
            channel.writeInbound("word");
            assertThat(channel.<String>readInbound()).isEqualTo("word");
        }
        assertThat(channel.isOpen()).isTrue();
        pass(2 * SILENCE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void a_flush_of_nothing_keeps_a_connection_open_whose_answer_takes_long() {
        watch.add(channel);
        for (int i = 0; i < 10; i++) {
            pass(SILENCE - 100);
            channel.flush();
        }
        assertThat(channel.isOpen()).isTrue();
    }

    private void hear(int bytes) {
        channel.writeInbound(Unpooled.buffer(bytes).writeZero(bytes));
        channel.<ByteBuf>readInbound().release();
    }

    @Test
    void a_request_that_comes_byte_by_byte_has_twice_the_time_of_a_silent_connection() {
        watch.add(channel);
        for (int i = 0; i < 2 * SILENCE / 100; i++) {
            hear(1);
            pass(100);
        }
        assertThat(channel.isOpen()).isTrue();
        hear(1);
        pass(2 * SILENCE / 8);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void a_long_body_may_come_slowly_and_each_answer_begins_the_time_anew() {
        watch.add(channel);
        for (int i = 0; i < 50; i++) {
            hear(400);
            pass(100);
        }
        for (int i = 0; i < 50; i++) {
            hear(1);
            channel.writeOutbound("answer");
            pass(SILENCE - 100);
        }
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void a_client_that_reads_a_large_answer_slowly_stays_while_it_reads() {
        watch.add(channel);
        ByteBuf answer = Unpooled.buffer(1_000).writeZero(1_000);
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        unsent.addMessage(answer, 1_000, channel.newPromise());
        unsent.addFlush();
        for (int i = 0; i < 10; i++) {
            pass(SILENCE - 100);
            unsent.progress(10);
        }
        assertThat(channel.isOpen()).isTrue();
        pass(2 * SILENCE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void an_answer_is_no_silence_either() {
        watch.add(channel);
        pass(SILENCE - 100);
        channel.writeOutbound("answer");
        pass(SILENCE - 100);
        assertThat(channel.isOpen()).isTrue();
        pass(SILENCE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void who_would_wait_until_all_is_sent_before_a_close_is_not_asked() {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) {
                // The client reads nothing.
            }
        });
        watch.add(channel);
        pass(2 * SILENCE);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void nothing_is_looked_at_when_no_connection_is_open() {
        watch.add(channel);
        assertThat(channel.close().isSuccess()).isTrue();
        pass(SILENCE);
        assertThat(scheduler.pendingTasks()).isZero();
        EmbeddedChannel next = new EmbeddedChannel();
        watch.add(next);
        pass(2 * SILENCE);
        assertThat(next.isOpen()).isFalse();
    }
}

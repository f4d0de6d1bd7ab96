package com.example.shop;

import static org.springframework.http.HttpStatus.BAD_REQUEST;

import com.example.shop.Bank.Order;
import com.example.shop.Bank.Receipt;
import io.kvorum.api.FingerprintMismatchException;
import io.kvorum.api.InProgressException;
import io.kvorum.api.Kvorum;
import io.kvorum.api.OnceOptions;
import io.kvorum.api.ResultNotStoredException;
import java.security.Principal;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Charges an order once, however often its request is repeated. */
@RestController
class PaymentController {
    private final Kvorum kv;
    private final Bank bank;

    PaymentController(Kvorum kv, Bank bank) {
        this.kv = kv;
        this.bank = bank;
    }

    @PostMapping("/payments")
    ResponseEntity<Receipt> pay(@RequestHeader("Idempotency-Key") String id, @RequestBody Order order, Principal user) {
        if (!id.matches("[^:]{1,100}")) {
            throw new ResponseStatusException(BAD_REQUEST, "Send a UUID as Idempotency-Key");
        }
        String key = "payment:" + user.getName() + ":" + id;
        var options = OnceOptions.DEFAULT.fingerprint(order.count() + " " + order.item());
        var replayed = new AtomicBoolean(true);
        Supplier<Receipt> charge = () -> {
            replayed.set(false);
            return bank.charge(key, order);
        };
        try {
            Receipt receipt = kv.once(key, Receipt.class, charge, options.maxWait(Duration.ofSeconds(2)));
            return ResponseEntity.ok()
                    .header("Idempotent-Replayed", replayed.toString())
                    .body(receipt);
        } catch (InProgressException | FingerprintMismatchException e) {
            return ResponseEntity.status(e instanceof InProgressException ? 409 : 422)
                    .build();
        } catch (ResultNotStoredException e) {
            return ResponseEntity.status(e.result() == null ? 410 : 200).body((Receipt) e.result());
        }
    }
}

-- The schema of the production profile (profile.sh). Whichever calls of trade() have committed, the ledger adds up to the
-- invoices, and the full-text index finds every customer.
CREATE DATABASE production CHARACTER SET utf8mb4;
USE production;

CREATE SEQUENCE invoice_number INCREMENT BY 0 ENGINE=InnoDB;
CREATE TABLE customer (
    id BIGINT AUTO_INCREMENT PRIMARY KEY,
    since TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6),
    remarks TEXT NOT NULL,
    FULLTEXT (remarks)
) ENGINE=InnoDB;
CREATE TABLE invoice (
    id BIGINT AUTO_INCREMENT PRIMARY KEY,
    number BIGINT NOT NULL,
    customer BIGINT NOT NULL,
    amount DECIMAL(10, 2) NOT NULL,
    FOREIGN KEY (customer) REFERENCES customer (id) ON DELETE CASCADE
) ENGINE=InnoDB;
CREATE TABLE ledger (
    invoice BIGINT NOT NULL,
    amount DECIMAL(10, 2) NOT NULL,
    booked DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6),
    PRIMARY KEY (invoice, amount)
) ENGINE=InnoDB PARTITION BY KEY (invoice) PARTITIONS 3;

CREATE TRIGGER billed AFTER INSERT ON invoice FOR EACH ROW INSERT INTO ledger (invoice, amount) VALUES (NEW.id, NEW.amount);
CREATE TRIGGER corrected AFTER UPDATE ON invoice FOR EACH ROW
    INSERT INTO ledger (invoice, amount) VALUES (NEW.id, NEW.amount - OLD.amount);

DELIMITER //
-- One transaction, in which that many customers get an invoice and stay. As many cancel theirs and are deleted.
CREATE PROCEDURE trade(customers INT)
BEGIN
    DECLARE buyer, bill BIGINT;
    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
    START TRANSACTION;
    FOR i IN 1 .. 2 * customers DO
        INSERT INTO customer (remarks) VALUES (CONCAT(REPEAT('pays punctually ', 20), UUID()));
        SET buyer = LAST_INSERT_ID();
        INSERT INTO invoice (number, customer, amount) VALUES (NEXTVAL(invoice_number), buyer, 1 + RAND() * 100);
        SET bill = LAST_INSERT_ID();
        IF i % 2 = 0 THEN
            UPDATE invoice SET amount = 0 WHERE id = bill;
            DELETE FROM customer WHERE id = buyer;
        END IF;
    END FOR;
    COMMIT;
END//
DELIMITER ;

-- It is disabled: tests count seqnos, and each SST would enable it on one more node, which `lockstepctl status` reports.
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DISABLE DO CALL trade(1);
CALL trade(50);

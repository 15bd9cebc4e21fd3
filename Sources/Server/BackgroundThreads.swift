import Cluster
import Configuration
import Syscalls
import Telemetry

/// What a broker does beside serving, each on a thread of its own, until it stops.
struct BackgroundThreads {
    private var threads: [Thread] = []

    /// Begins them, one after the other.
    ///
    /// Where the system refuses a thread, those before it are at work all the same.
    mutating func begin(for broker: LocalBroker, _ log: Log) throws(Failure) {
        threads.append(try Self.upkeep(of: broker, log))
        threads.append(try Self.upkeepOfFiles(of: broker))
        threads.append(try Self.driver(of: broker))
        if broker.hasSeveralDirectories { threads.append(try Self.mover(of: broker)) }
        let settings = broker.cleaner
        guard settings.isEnabled else { return }
        for number in 0..<settings.threads {
            threads.append(try Self.cleaner(number, of: broker))
        }
    }

    /// Returns when all threads have ended; the broker was told before.
    func join() {
        for thread in threads { thread.join() }
    }

    /// Does what is due now and then for groups and transactions.
    private static func upkeep(of broker: LocalBroker, _ log: Log) throws(Failure) -> Thread {
        try starting { () throws(Errno) in
            try Thread.start(name: "strom-upkeep") {
                var hasForgottenCode = false
                while broker.waitForUpkeep(of: .coordination, now: .now()) {
                    broker.tick(
                        .coordination, now: .now(), wallTime: .now(),
                        asleepMs: Instant.millisecondsAsleep())
                    // The first round belongs to the start: much of its code runs only once.
                    if !hasForgottenCode { Machine.forgetCode() }
                    hasForgottenCode = true
                    guard let failure = broker.failure else { continue }
                    // Nothing that was acknowledged is lost, and nothing more can be decided.
                    log.error(
                        "the broker stops because it cannot continue", ["reason": failure.message])
                    Process.end(1)
                }
            }
        }
    }

    /// Does what is due now and then for the files, however slow the disk is.
    private static func upkeepOfFiles(of broker: LocalBroker) throws(Failure) -> Thread {
        try starting { () throws(Errno) in
            try Thread.start(name: "strom-files") {
                broker.reserveRoom()
                while broker.waitForUpkeep(of: .files, now: .now()) {
                    broker.tick(
                        .files, now: .now(), wallTime: .now(),
                        asleepMs: Instant.millisecondsAsleep())
                }
            }
        }
    }

    /// Ends transactions that are decided.
    private static func driver(of broker: LocalBroker) throws(Failure) -> Thread {
        try starting { () throws(Errno) in
            try Thread.start(name: "strom-txn") {
                while broker.waitForTransactions() { broker.driveTransactions(now: .now()) }
            }
        }
    }

    /// Moves replicas between data directories.
    private static func mover(of broker: LocalBroker) throws(Failure) -> Thread {
        try starting { () throws(Errno) in
            try Thread.start(name: "strom-move") {
                var rate = broker.moveBytesPerSecond
                var pace = Pace(bytesPerSecond: Double(rate))
                while broker.waitForMoves() {
                    if broker.moveBytesPerSecond != rate {
                        rate = broker.moveBytesPerSecond
                        pace = Pace(bytesPerSecond: Double(rate))
                    }
                    if !broker.copyMoving(now: .now(), progress: pace.count(_:)) {
                        Thread.sleep(milliseconds: 20)
                    }
                }
            }
        }
    }

    /// Compacts logs; all but the number of threads may change meanwhile.
    private static func cleaner(
        _ number: Int, of broker: LocalBroker
    ) throws(Failure) -> Thread {
        try starting { () throws(Errno) in
            try Thread.start(name: "strom-clean-\(number)") {
                repeat {
                    let pace = Pace(bytesPerSecond: broker.cleaner.bytesPerSecond)
                    while broker.compact(
                        now: .now(), wallTime: .now(), asleepMs: Instant.millisecondsAsleep(),
                        progress: pace.count(_:))
                    {}
                } while broker.waitForCompaction(milliseconds: broker.cleaner.backoffMs)
            }
        }
    }
}

/// Does a step of the start that the system may refuse.
func starting<Result: ~Copyable>(_ body: () throws(Errno) -> Result) throws(Failure) -> Result {
    do {
        return try body()
    } catch {
        throw Failure("the broker cannot start: \(error)")
    }
}

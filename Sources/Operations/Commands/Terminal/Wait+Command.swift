import Encoding
package import KafkaClient
package import Syscalls

extension Wait {
    /// Says what the command waits for, such as `3 partitions to move`, if that has taken a while.
    ///
    /// - Throws: a failure with the advice when the time is up.
    func check(for subject: @autoclosure () -> String, advice: String) throws(Failure) {
        guard remainingMs > 0 else {
            throw Failure("--timeout has passed while waiting for \(subject())", advice: advice)
        }
        note("waiting for \(subject())")
    }

    /// Calls ``check(for:advice:)``, and then sleeps for a moment before the caller polls again.
    package func pause(
        for subject: @autoclosure () -> String, advice: String, atMostMs limitMs: Int64 = 500
    ) throws(Failure) {
        try check(for: subject(), advice: advice)
        Thread.sleep(milliseconds: Int(min(remainingMs, limitMs)))
    }

    /// Reports a wait for a record that exists but is not returned, as while the object store is unavailable.
    func check(forRecordAt offset: Int64, of partition: PartitionName) throws(Failure) {
        try check(
            for: "the record at offset \(offset) of \(partition)",
            advice:
                "`\(commandLine("topic describe", partition.topic))` shows its leader, whose log says why."
        )
    }
}

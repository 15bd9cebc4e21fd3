import CShims

/// The last line of a process that crashes: the signal, the thread, its job, the build and a backtrace.
package enum Crashes {
    /// Begins to report crashes on standard error; call it before threads start.
    package static func report(version: String) { unsafe shims_report_crashes(version) }

    /// Writes the report as a JSON object, for a log in that format.
    package static func reportAsJSON() { shims_report_crashes_as_json() }

    /// Has an overflow of the calling thread's stack reported too.
    ///
    /// A ``Thread`` does this itself. It may be repeated.
    package static func watchStack() { shims_watch_stack() }

    /// Has each trap in a job append a line to a file; call it before any job begins.
    ///
    /// The line has five words: the time in milliseconds, the version, the job, and the halves of the topic's id in
    /// hexadecimal. A signal that another process has sent is no trap.
    package static func noteTraps(in path: String) { unsafe shims_note_traps(path) }

    /// Runs `body`, and blames a crash of the calling thread meanwhile on a job, whose name has at most 15 bytes.
    package static func during<Value, Failure: Error>(
        job: String, topic: String, topicID: (high: UInt64, low: UInt64),
        _ body: () throws(Failure) -> Value
    ) throws(Failure) -> Value {
        let outer: shims_job = unsafe shims_begin_job(job, topic, topicID.high, topicID.low)
        defer { shims_end_job(outer) }
        return try body()
    }
}

import EventLoop
import Syscalls
import Testing

@Suite struct MailboxTests {
    @Test func `events are read in the order in which they were posted`() throws {
        let mailbox = try Mailbox<Int>()
        mailbox.post(1)
        mailbox.post(2)
        #expect(mailbox.drain() == [1, 2])
        #expect(mailbox.isEmpty)
    }

    @Test(arguments: [(burst: 100, isKept: true), (burst: 5000, isKept: false)])
    func `the storage of events that were read is used again, unless it is large`(
        burst: Int, isKept: Bool
    ) throws {
        let mailbox = try Mailbox<Int>()
        var read: [Int] = []
        for number in 0..<burst { mailbox.post(number) }
        mailbox.drain { read.append($0) }
        mailbox.post(burst)
        mailbox.drain { read.append($0) }
        #expect(read == Array(0...burst))
        mailbox.post(0)
        #expect((mailbox.drain().capacity >= burst) == isKept)
    }

    @Test func `an event that was read is released`() throws {
        final class Letter: Sendable {}
        let mailbox = try Mailbox<Letter>()
        weak var posted: Letter?
        do {
            let letter = Letter()
            posted = letter
            mailbox.post(letter)
        }
        mailbox.drain { _ in }
        #expect(posted == nil)
    }

    @Test func `an event to several lies in the mailbox of each`() throws {
        let mailboxes = try [Mailbox<Int>(), Mailbox<Int>()]
        Mailbox.post(7, to: mailboxes)
        #expect(mailboxes.map { $0.drain() } == [[7], [7]])
    }

    @Test func `every event of four threads reaches a loop that sleeps in between`() throws {
        let mailbox = try Mailbox<Int>()
        let loop = try EventLoop(wokenBy: mailbox.waker)
        var threads: [Thread] = []
        for _ in 0..<4 {
            threads.append(
                try Thread.start(name: "sender") {
                    for number in 0..<500 {
                        mailbox.post(number)
                        if number % 100 == 0 { Thread.sleep(milliseconds: 1) }
                    }
                })
        }
        var sum = 0
        var count = 0
        loop.schedule(at: loop.now.advanced(byMilliseconds: 10_000)) { loop.stop() }
        loop.run(
            hasEvents: { !mailbox.isEmpty },
            readEvents: {
                mailbox.drain { event in
                    sum += event
                    count += 1
                }
                if count == 2000 { loop.stop() }
            })
        for thread in threads {
            thread.join()
        }
        #expect(count == 2000)
        #expect(sum == 4 * 499 * 500 / 2)
    }
}

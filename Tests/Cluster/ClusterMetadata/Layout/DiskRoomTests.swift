import ClusterMetadata
import Testing

@Suite struct DiskRoomTests {
    @Test func `a copy takes more than its log, and reserves at most 32 MiB`() {
        #expect(DiskRoom.footprint(of: 0) > 0)
        #expect(DiskRoom.footprint(of: 1000) < 64 << 10)
        #expect(DiskRoom.footprint(of: 2 << 20) > 4 << 20)
        #expect(DiskRoom.footprint(of: 1 << 30) < 1064 << 20)
        #expect(DiskRoom.footprint(of: .max) > 0)
        #expect(DiskRoom.rest(of: 5 << 20, copied: 6 << 20) == 0)
    }

    @Test func `a replica needs room in the directory that has the fewest`() {
        var room = DiskRoom([(bytes: 10 << 30, replicas: 0), (bytes: 1 << 20, replicas: 2)])
        for _ in 0..<3 {
            #expect(room.fits(1 << 30))
            room.take(1 << 30)
        }
        #expect(!room.fits(1 << 30))
        #expect(room.fits(1000))
        #expect(!room.isOverdrawn)
        room.take(1 << 30)
        #expect(room.isOverdrawn)
    }

    @Test func `the limit is a part of the whole disk`() {
        #expect(DiskRoom.bytes(available: 400, of: 1000, upToPercent: 85) == 250)
        #expect(DiskRoom.bytes(available: 100, of: 1000, upToPercent: 85) == -50)
    }
}

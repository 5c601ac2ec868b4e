// The files of a directory as a stream: its bytes, and streams that are cut or damaged.
#include "server/snapshot/file_stream.h"

#include <gmock/gmock.h>

#include <map>

#include "foundation/base/bytes.h"
#include "tests/sim/disk.h"

namespace quorate::server::snapshot {
namespace {

class FileStreamTest : public testing::Test {
 protected:
  using Files = std::map<std::string, std::string>;

  std::string Pack(const Files& files, std::size_t piece_bytes = 4096) {
    EXPECT_TRUE(disk_.MakeDirectories("from").ok());
    for (const auto& [name, bytes] : files) {
      EXPECT_TRUE(io::WriteFile(disk_, "from/" + name, AsBytes(bytes)).ok());
    }
    FilePacker packer(disk_, "from");
    const std::uint64_t announced = *packer.Open();
    std::string stream;
    std::string piece(piece_bytes, '\0');
    while (const std::size_t got = *packer.Read(std::as_writable_bytes(std::span(piece)))) {
      stream += piece.substr(0, got);
    }
    EXPECT_EQ(stream.size(), announced);
    return stream;
  }

  Status Unpack(std::string_view stream, std::size_t piece_bytes = 4096) {
    TRY(io::RemoveTree(disk_, "to"));
    TRY(disk_.MakeDirectories("to"));
    FileUnpacker unpacker(disk_, "to");
    for (std::size_t at = 0; at < stream.size(); at += piece_bytes) {
      TRY(unpacker.Write(stream.substr(at, piece_bytes)));
    }
    return unpacker.Finish();
  }

  bool IsRefused(std::string_view stream) {
    const Status unpacked = Unpack(stream);
    return !unpacked.ok() && unpacked.error().code == Code::kDataLoss;
  }

  sim::Disk disk_{1};
  const Files files_ = {{"000007.sst", std::string(100, 's')}, {"CURRENT", "M"}, {"empty", ""}};
};

TEST_F(FileStreamTest, HasTheBytesOfTheFormatPage) {
  EXPECT_EQ(ToHex(Pack({{"a", "1"}})),
            "0000000000000001"
            "0000000000000001"
            "61"
            "31"
            "00000000aaa3df58"
            "0000000000000000"
            "0000000000000000"
            "0000000063d65478");
}

TEST_F(FileStreamTest, FilesArriveDurablyInPiecesOfAnySize) {
  for (const std::size_t piece_bytes : {1U, 7U, 4096U}) {
    ASSERT_TRUE(Unpack(Pack(files_, piece_bytes), piece_bytes).ok());
    disk_.Crash();
    EXPECT_EQ(disk_.List("to")->size(), files_.size());
    for (const auto& [name, bytes] : files_) EXPECT_EQ(*io::ReadFile(disk_, "to/" + name), bytes);
  }
}

TEST_F(FileStreamTest, FilesAreRemovedOnceTheyAreRead) {
  Pack(files_);
  EXPECT_THAT(*disk_.List("from"), testing::IsEmpty());
}

TEST_F(FileStreamTest, EveryCutAndEveryFlippedBitIsNoticed) {
  const std::string stream = Pack(files_);
  for (std::size_t at = 0; at < stream.size(); ++at) {
    EXPECT_TRUE(IsRefused(stream.substr(0, at))) << "cut at " << at;
    std::string damaged = stream;
    damaged[at] = static_cast<char>(damaged[at] ^ static_cast<char>(1U << (at % 8)));
    EXPECT_TRUE(IsRefused(damaged)) << "flipped at " << at;
  }
  EXPECT_TRUE(IsRefused(stream + "x"));
}

TEST_F(FileStreamTest, AMissingFileIsNoticed) {
  const std::size_t first_file_bytes = 24 + std::string_view("empty").size();
  EXPECT_TRUE(IsRefused(Pack(files_).substr(first_file_bytes)));
}

TEST_F(FileStreamTest, NoFileIsWrittenOutsideTheDirectory) {
  for (const std::string name : {"../x", "/x", "..", "a/b"}) {
    std::string stream;
    AppendBigEndian64(stream, name.size());
    AppendBigEndian64(stream, 1);
    EXPECT_TRUE(IsRefused(stream + name + "1")) << name;
    EXPECT_THAT(*disk_.List("to"), testing::IsEmpty());
  }
  EXPECT_FALSE(*io::Exists(disk_, "x"));
}

}  // namespace
}  // namespace quorate::server::snapshot

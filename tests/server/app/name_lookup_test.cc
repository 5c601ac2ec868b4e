#include "server/process/name_lookup.h"

#include <gtest/gtest.h>

namespace quorate::server::app {
namespace {

using Addresses = std::vector<std::string>;

class NameLookupTest : public testing::Test {
 protected:
  // Names resolve after the given number of pauses. The process is stopped during the last pause.
  process::NameLookup Make(int pauses, int known_after, int ends_after = 100) {
    return process::NameLookup([this, ends_after] { return ++pauses_ < ends_after; }, pauses,
                               [this, known_after](const std::string&) -> Result<Addresses> {
                                 ++questions_;
                                 if (pauses_ >= known_after) return Addresses{"10.0.0.1"};
                                 return Error{Code::kNotFound, "no such host"};
                               });
  }

  int pauses_ = 0;
  int questions_ = 0;
};

// Cluster DNS resolves a new pod only after a delay.
TEST_F(NameLookupTest, RetriesUntilTheNameResolves) {
  const process::NameLookup look_up = Make(30, 3);
  EXPECT_EQ(look_up("new-pod"), Addresses{"10.0.0.1"});
  EXPECT_EQ(pauses_, 3);
  EXPECT_EQ(look_up("new-pod"), Addresses{"10.0.0.1"});
  EXPECT_EQ(questions_, 4) << "what is known is not asked for again";
}

TEST_F(NameLookupTest, AllUnknownNamesShareOneTimeout) {
  const process::NameLookup look_up = Make(2, 100);
  EXPECT_EQ(look_up("a"), Addresses());
  EXPECT_EQ(pauses_, 2);
  EXPECT_EQ(questions_, 3);
  EXPECT_EQ(look_up("b"), Addresses());
  EXPECT_EQ(pauses_, 2);
  EXPECT_EQ(questions_, 4);
}

TEST_F(NameLookupTest, StopsRetryingOnShutdown) {
  const process::NameLookup look_up = Make(30, 100, 1);
  EXPECT_EQ(look_up("a"), Addresses());
  EXPECT_EQ(questions_, 1);
}

}  // namespace
}  // namespace quorate::server::app
